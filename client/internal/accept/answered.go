package accept

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// answersTo returns what people have answered to the questions of a result. A missing or damaged file only shows them as open.
func answersTo(ctx context.Context, folder checkpoint.Folder, result *job.Result) *checkpoint.Answers {
	text, _ := json.Marshal(result) // it comes from JSON
	digest := fmt.Sprintf("%.10x", sha256.Sum256(text))
	if stored, err := folder.Answers(ctx); err == nil && stored.Result == digest && stored.ByRun != nil {
		return stored
	}
	return &checkpoint.Answers{Result: digest, ByRun: map[string]string{}}
}

// noteAnswered lets later calls show these questions as answered.
func noteAnswered(ctx context.Context, folder checkpoint.Folder, answered []Question) error {
	result, err := folder.Result(ctx)
	if err != nil {
		return err
	}
	answers := answersTo(ctx, folder, result)
	for _, q := range answered {
		answers.ByRun[q.RunID] = q.Answered
	}
	return folder.PutAnswers(ctx, answers)
}

//go:build long

package schedule

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
)

const quartzPom = `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>weft.test</groupId><artifactId>quartz</artifactId><version>1</version><packaging>pom</packaging>
  <dependencies>
    <dependency><groupId>org.quartz-scheduler</groupId><artifactId>quartz</artifactId><version>2.3.2</version></dependency>
  </dependencies>
</project>`

// nextStarts prints the next starts of each line of its input, in minutes since 1970.
const nextStarts = `import java.util.*;

public class NextStarts {
  public static void main(String[] args) {
    for (Scanner in = new Scanner(System.in); in.hasNextLine(); System.out.println()) {
      try {
        org.quartz.CronExpression times = new org.quartz.CronExpression(in.nextLine());
        times.setTimeZone(TimeZone.getTimeZone(args[0]));
        Date at = new Date(1000 * Long.parseLong(args[1]));
        for (int n = 0; n < Integer.parseInt(args[2]) && (at = times.getNextValidTimeAfter(at)) != null; n++) {
          System.out.print(at.getTime() / 60000 + " ");
        }
      } catch (Exception e) {
        System.out.print(e);
      }
    }
  }
}`

func randomQuartzField(random *rand.Rand, form fieldForm) string {
	var parts []string
	for range 1 + random.IntN(4)/3 {
		a, b := form.first+random.IntN(form.last-form.first+1), form.first+random.IntN(form.last-form.first+1)
		step := 1 + random.IntN(form.last)
		forms := []string{"*", fmt.Sprint(a), fmt.Sprintf("%02d", a), fmt.Sprint(a, "-", b), fmt.Sprint(a, "/", step), fmt.Sprint("*/", step),
			fmt.Sprint("/", step), fmt.Sprint(a, "-", b, "/", step)}
		if names := strings.Fields(strings.ToUpper(form.names)); len(names) > 0 {
			forms = append(forms, names[a-1], names[a-1]+"-"+names[b-1])
		}
		parts = append(parts, forms[random.IntN(len(forms))])
	}
	return strings.Join(parts, ",")
}

func randomQuartz(random *rand.Rand) string {
	fields := []string{fmt.Sprint(random.IntN(60))}
	for _, form := range []fieldForm{fieldForms[0], fieldForms[1], fieldForms[2], fieldForms[3], quartzWeekday} {
		fields = append(fields, randomQuartzField(random, form))
	}
	used, unused := 3, 5
	if random.IntN(2) == 0 {
		used, unused = unused, used
	}
	fields[unused] = "?"
	if random.IntN(6) == 0 {
		fields[used] = "L"
	}
	return strings.Join(fields, " ") + []string{"", " *"}[random.IntN(2)]
}

func TestQuartzAgrees(t *testing.T) {
	const expressions, starts, zoneName = 5000, 40, "Asia/Shanghai"
	command, err := cluster.JavaProgram(t.Context(), quartzPom, "NextStarts", nextStarts)
	if err != nil {
		t.Fatal(err)
	}
	zone, err := time.LoadLocation(zoneName)
	if err != nil {
		t.Fatal(err)
	}
	from := time.Date(2027, 12, 30, 23, 58, 59, 0, zone)
	random := rand.New(rand.NewPCG(1, 0))
	var texts []string
	for range expressions {
		texts = append(texts, randomQuartz(random))
	}
	judge := exec.CommandContext(t.Context(), command[0], append(command[1:], zoneName, fmt.Sprint(from.Unix()), fmt.Sprint(starts))...)
	judge.Stdin = strings.NewReader(strings.Join(texts, "\n") + "\n")
	out, err := judge.Output()
	answers := strings.Split(string(out), "\n")
	if err != nil || len(answers) != expressions+1 {
		t.Fatalf("%d answers: %v", len(answers), err)
	}
	for i, text := range texts {
		times, err := ParseTimes(text)
		if err == nil { // the stored translation must mean the same
			times, err = ParseTimes(times.String())
		}
		var got strings.Builder
		for at, n := from, 0; err == nil && n < starts; n++ {
			at = times.Next(at)
			if at.Year() > 2100 {
				break
			}
			fmt.Fprint(&got, at.Unix()/60, " ")
		}
		if !strings.HasPrefix(answers[i], got.String()) || (err != nil) != (answers[i] == "") { // Quartz ends after 100 years
			t.Errorf("%s is %s, %v:\n  weft   %.100s\n  Quartz %.100s", text, times, err, &got, answers[i])
		}
	}
}

package containerlog

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
)

// maxListBytes limits the size of the list of logs that a NodeManager returns.
const maxListBytes = 4 << 20

// WalkRunning visits the logs of a running container. It uses the web service of the
// NodeManager (NMWebServices.getContainerLogsInfo of Hadoop 3). address is host:port of
// that service, with or without http:// or https://.
func WalkRunning(ctx context.Context, client *http.Client, address, container string, visit Visit) error {
	names, err := listRunning(ctx, client, address, container)
	if errors.Is(err, errNotFound) { // before Hadoop 2.9 a NodeManager has no list, and another address for the logs
		return walkNamed(ctx, client, address, container, "/ws/v1/node/containerlogs/"+url.PathEscape(container), []string{"stderr", "stdout"}, visit)
	}
	if err != nil {
		return fmt.Errorf("list logs of %s on %s: %w", container, address, err)
	}
	return walkNamed(ctx, client, address, container, listPath(container), names, visit)
}

// errNotFound is the status 404.
var errNotFound = errors.New("404 Not Found")

func listPath(container string) string {
	return "/ws/v1/node/containers/" + url.PathEscape(container) + "/logs"
}

// walkNamed visits the logs with these names below a path of the web service.
func walkNamed(ctx context.Context, client *http.Client, address, container, folder string, names []string, visit Visit) error {
	for _, name := range names {
		if err := fetchRunning(ctx, client, address, folder, container, name, visit); err != nil {
			return fmt.Errorf("read log %s of %s on %s: %w", name, container, address, err)
		}
	}
	return nil
}

func listRunning(ctx context.Context, client *http.Client, address, container string) ([]string, error) {
	body, err := get(ctx, client, address, listPath(container), "application/json")
	if err != nil {
		return nil, err
	}
	defer body.Close()
	data, err := io.ReadAll(io.LimitReader(body, maxListBytes))
	if err != nil {
		return nil, err
	}
	return parseList(data)
}

// logList is one element of the answer. Releases before 3.3 return a single object
// instead of a list.
type logList struct {
	Info json.RawMessage `json:"containerLogInfo"`
}

type logInfo struct {
	Name string `json:"fileName"`
}

func parseList(data []byte) ([]string, error) {
	var answer struct {
		Lists json.RawMessage `json:"containerLogsInfo"`
	}
	if err := json.Unmarshal(data, &answer); err != nil {
		return nil, fmt.Errorf("list of logs: %w", err)
	}
	lists, err := oneOrMany[logList](answer.Lists)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, list := range lists {
		infos, err := oneOrMany[logInfo](list.Info)
		if err != nil {
			return nil, err
		}
		for _, info := range infos {
			names = append(names, info.Name)
		}
	}
	return names, nil
}

// oneOrMany decodes a JSON list. It returns a single value as a list of one.
func oneOrMany[T any](data json.RawMessage) ([]T, error) {
	if len(data) == 0 || string(data) == "null" {
		return nil, nil
	}
	if data[0] != '[' {
		data = append(append(json.RawMessage{'['}, data...), ']')
	}
	var many []T
	if err := json.Unmarshal(data, &many); err != nil {
		return nil, fmt.Errorf("list of logs: %w", err)
	}
	return many, nil
}

func fetchRunning(ctx context.Context, client *http.Client, address, folder, container, name string, visit Visit) error {
	body, err := get(ctx, client, address, folder+"/"+url.PathEscape(name), "text/plain")
	if err != nil {
		return err
	}
	defer body.Close()
	log := &frame{r: body}
	if err := visit(container, name, log); err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, log)
	return err
}

func get(ctx context.Context, client *http.Client, address, path, accept string) (io.ReadCloser, error) {
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimSuffix(address, "/")+path, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Accept", accept)
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	if response.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(io.LimitReader(response.Body, 300)) // only for the message
		response.Body.Close()
		status := errors.New(response.Status)
		if response.StatusCode == http.StatusNotFound {
			status = errNotFound
		}
		return nil, fmt.Errorf("%w: %s", status, strings.Join(strings.Fields(string(text)), " "))
	}
	return response.Body, nil
}

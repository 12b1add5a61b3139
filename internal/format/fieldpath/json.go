package fieldpath

import "github.com/tidwall/gjson"

// JSON is the Tree of valid JSON.
type JSON struct{}

// Child implements Tree. Of two fields with one name, the last counts.
func (JSON) Child(parent gjson.Result, step string) (child gjson.Result, exists bool) {
	if parent.Type != gjson.JSON {
		return child, false
	}
	item, isItem := Item(step)
	for key, value := range parent.ForEach {
		if key.Type == gjson.String && key.Str == step || key.Type == gjson.Number && isItem && int(key.Num) == item {
			child, exists = value, true
		}
	}
	return child, exists
}

// IsArray implements Tree.
func (JSON) IsArray(value gjson.Result) bool { return value.IsArray() }

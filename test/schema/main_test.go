package schema

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestMain(m *testing.M) { dbrig.Main(m) }

package csv

import "github.com/weft-hadoop/weft/internal/files/csvreader"

// Config are the reader's settings.
type Config = csvreader.Config

package browser

import (
	"bytes"
	"cmp"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"maps"
	"slices"
)

// Shrink returns a PNG file with at most 256 colours, which has about a third of the size.
func Shrink(picture []byte) ([]byte, error) {
	full, err := png.Decode(bytes.NewReader(picture))
	if err != nil {
		return nil, err
	}
	box, counts := full.Bounds(), map[color.RGBA]int{}
	pixels := image.NewRGBA(box)
	draw.Draw(pixels, box, full, box.Min, draw.Src)
	for p := range slices.Chunk(pixels.Pix, 4) {
		counts[color.RGBA{p[0], p[1], p[2], 255}]++
	}
	var palette color.Palette
	covered := map[color.RGBA]bool{}
	for i, c := range slices.SortedFunc(maps.Keys(counts), func(a, b color.RGBA) int { return cmp.Compare(counts[b], counts[a]) }) {
		// The most frequent colours are exact. Each other one stands for its neighbours.
		if near := (color.RGBA{c.R >> 4, c.G >> 4, c.B >> 4, 0}); len(palette) < 256 && (i < 32 || !covered[near]) {
			palette, covered[near] = append(palette, c), true
		}
	}
	for c := range counts {
		counts[c] = palette.Index(c)
	}
	small := image.NewPaletted(box, palette)
	for i := range small.Pix {
		p := pixels.Pix[4*i:]
		small.Pix[i] = uint8(counts[color.RGBA{p[0], p[1], p[2], 255}])
	}
	var b bytes.Buffer
	err = (&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&b, small)
	return b.Bytes(), err
}

package web

import "strconv"

// pager is the data of the template "pager". Previous and Next are links, or empty.
type pager struct {
	First, Last, Total int
	Previous, Next     string
}

// pageOf returns the part of a list that the parameter "page" selects.
func pageOf[T any](c *call, all []T, size int) ([]T, pager) {
	query := c.r.URL.Query()
	number, _ := strconv.Atoi(query.Get("page")) // anything else is the first page
	pages := max(1, (len(all)+size-1)/size)
	number = min(max(number, 1), pages)
	link := func(to int) string {
		if to < 1 || to > pages {
			return ""
		}
		query.Set("page", strconv.Itoa(to))
		return c.r.URL.EscapedPath() + "?" + query.Encode()
	}
	from, to := (number-1)*size, min(number*size, len(all))
	return all[from:to], pager{from + 1, to, len(all), link(number - 1), link(number + 1)}
}

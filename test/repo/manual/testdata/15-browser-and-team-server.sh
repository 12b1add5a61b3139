## last
weft schedule jobs | grep orders.json

## source
devcluster mysql "SELECT *, '2026-03-01' FROM shop.orders WHERE DATE(created_at) = '2026-03-01'"
## target
tr , '\t' <orders.csv

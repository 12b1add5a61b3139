## source
printf 'id\tordered\n1\t2026-03-01\n2\t2026-02-28\n3\t2026-03-02\n'
## target
weft copy sqlite:shop.db/orders - --format tsv 2>/dev/null
## last
test "$(weft copy sqlite:shop.db/open_orders - --format jsonl 2>/dev/null)" = ''

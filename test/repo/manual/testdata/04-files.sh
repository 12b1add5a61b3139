## last
weft copy sqlite:shop.db/orders - | grep -x '1,Miller,01067,1234.50,2026-03-01'
test "$(weft copy sqlite:shop.db/payments - | sort | xargs)" = '1,2026-03-25 2,2026-04-01 id,paid'
test "$(weft copy sqlite:shop.db/fees - --drop file | sort | xargs)" = '1,2026-03-26 2,2026-04-01 3,2026-03-27 id,paid'
weft diff ./parts sqlite:shop.db/orders
weft copy ./lake - | grep -x '2,Lee,10115,19.90,2026-03-02'

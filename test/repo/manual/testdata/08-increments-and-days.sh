## source
weft copy shop - --query 'SELECT id, amount, ordered FROM orders' 2>/dev/null
## target
weft copy dwh - --query 'SELECT id, amount, dt FROM daily_orders' 2>/dev/null
## last
weft diff sqlite:app.db/events dwh/event_archive
weft diff shop/customers dwh/customer_days --partition dt=2026-03-03

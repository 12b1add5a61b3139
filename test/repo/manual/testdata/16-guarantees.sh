## last
weft copy shop/orders sqlite:check.db/all_orders --replace -o json >result.json && grep -q '"exit_code":0' result.json && ! grep -q '"weaker"' result.json

## source
weft copy shop --query "SELECT o.id, c.id AS customer, amount, length(name) AS letters FROM orders o JOIN customers c ON c.id = customer_id WHERE country = 'DE'" want.csv >/dev/null 2>&1 && cat want.csv
## target
weft copy staging --query "SELECT o.id, c.id AS customer, amount, length(name) AS letters FROM orders o JOIN customers c ON c.id = customer_id" got.csv >/dev/null 2>&1 && cat got.csv
## last
weft copy staging/customers masked.csv && ! grep -iE 'miller|example' masked.csv &&
  ! grep -E 'Ann Miller|555-0142' pseudonyms.csv hashed.csv &&
  grep -xE '1,[0-9a-f]{64}' hashed.csv

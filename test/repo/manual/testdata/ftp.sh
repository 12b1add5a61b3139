## first
mkdir /outbox/2026-03-01
for part in 0 1; do
	devcluster mysql "SELECT CONCAT(id, ',\"Miller, ', customer, '\",', amount, ',', DATE(created_at)) AS 'payment_id,payer,amount,paid_on'
		FROM shop.orders WHERE id % 2 = $part" >/outbox/2026-03-01/$part.csv
done
## before: weft submit
touch /outbox/2026-03-01/done.ok
## source
devcluster mysql "SELECT id, CONCAT('Miller, ', customer), amount, DATE(created_at), '2026-03-01' FROM shop.orders"
## target
devcluster hive "SELECT * FROM ods.payments"

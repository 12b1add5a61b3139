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
## last
# The flags of the page, with the port that the test has put into the job.
port=$(grep -o '"port": [0-9]*' payments.json | cut -d' ' -f2); u="partner"; k=SHA256:/Q/mLNIOaSPHN+vI3fA+j6Jc8gHDtfvxVlmrIqOgjXw
weft copy "sftp://$u@127.0.0.1:$port/outbox/2026-03-01/*.csv" sqlite:s.db/p --new-files --reader privateKey=file:/etc/weft/partner.key --reader hostKey=$k --reader markerFile=done.ok
weft copy sqlite:s.db/p "sftp://$u@127.0.0.1:$port/outbox/o.csv" --writer privateKey=file:/etc/weft/partner.key --writer hostKey=$k --writer markerSuffix=.ok
ls /outbox/o.csv.ok

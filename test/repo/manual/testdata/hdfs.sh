## source
devcluster mysql "SELECT *, '2026-03-01' FROM shop.orders WHERE DATE(created_at) = '2026-03-01'"
## target
sed 's/\.000000//' orders.csv | tr , '\t'
## last
# The recipe for the text files of Hive.
printf '%s' '{"weft": 1, "job": {"content": [{"reader": {"name": "csv", "parameter": {"path": ["one.csv"]}},
	"writer": {"name": "hdfs", "parameter": {"path": "/data/shop/text", "writeMode": "overwrite"}}}]}}' >text.json
echo '1,Miller,' >one.csv
weft run text.json
weft copy hdfs:///data/shop/text - --no-header --delimiter '\001' --reader quote= --reader 'nullFormat=\N' \
	--reader column=id,customer,amount | grep -x '1,Miller,'

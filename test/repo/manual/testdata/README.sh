## before: --by log
mysql -h db1 -u root -p -e "GRANT REPLICATION SLAVE, REPLICATION CLIENT, PROCESS ON *.* TO etl"

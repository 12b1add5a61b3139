## before: weft retire
env -i HOME="$HOME" sh -c "$(crontab -l | grep -F -e --scheduled | cut -d ' ' -f 6-)" # cron has none of the reader's variables
## last
weft diff shop sqlite:mirror.db
! crontab -l | grep -F -e --scheduled
weft run daily.json --run-id daily-2026-03-02 --logical-date 2026-03-02 --planned-time 2026-03-02T02:00:00Z -o json | grep '"rows_written":2,'

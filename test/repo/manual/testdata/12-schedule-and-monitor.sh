## before: weft retire
env -i HOME="$HOME" sh -c "$(crontab -l | grep -F -e --scheduled | cut -d ' ' -f 6-)" # cron has none of the reader's variables
## last
weft diff shop sqlite:mirror.db
! crontab -l | grep -F -e --scheduled

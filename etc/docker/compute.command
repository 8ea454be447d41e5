/bin/sh
-c
exec /opt/pika/bin/pika server node --set=advertise-host="$(hostname -i | cut -d ' ' -f 1)" "$@"
compute
--set=peer-bind=0.0.0.0
--set=manager=manager-1:9301,manager-2:9301
--set=memory=896mb

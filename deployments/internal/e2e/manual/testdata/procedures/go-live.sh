#@ Begin in shadow mode
stop_load # shadow mode gives up the limit that the load audits
rm stop-load

#@ Connect your [gateway]
for name in us-1 eu-1; do await says 200 check $name shadowed 500; done

#@ A customer who has used up a daily limit
for name in us-1 eu-1; do await says 429 check $name shadowed 500; done
send_load &
load=$!

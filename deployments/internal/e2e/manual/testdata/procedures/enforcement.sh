#@ About a second later
until bin/quoratectl explain --domain demo customer=ann | grep -q '^eu  *denied.*retry in 2[34] minutes'; do sleep 0.2; done

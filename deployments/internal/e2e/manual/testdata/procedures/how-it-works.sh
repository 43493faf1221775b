#@ About a second later
began=$SECONDS
until bin/quoratectl explain --domain demo customer=ann | tee verdict | grep '^eu  *denied.*retry in 2[34] minutes'; do
  if ((SECONDS - began > 30)); then cat verdict && exit 1; fi
  sleep 0.2
done

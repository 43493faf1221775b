#@ `top` soon shows
until bin/quoratectl top --find user=eve | grep -q '2 (shadow)'; do sleep 0.2; done

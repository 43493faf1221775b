#@ ### Explain a denial
sleep 2 # new regions begin to share after two seconds
says 200 check us-1 k1 80
says 429 check eu-1 k1 30

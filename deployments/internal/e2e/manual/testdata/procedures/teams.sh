#@ **2. Hand over the files
cp cluster/ca/{operator-pay-ci.*,ca.crt} .

#@ **4. The team connects
says 'domain: shop' quoratectl rules get # --prune has left it alone
as support-pay-bob customers set --domain pay customer=acme --limit 5000
await says 'q=5000;' curl -si 'us-1.example.com:8080/v1/check?domain=pay&customer=acme'

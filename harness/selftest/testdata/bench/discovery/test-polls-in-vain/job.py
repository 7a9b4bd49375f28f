import sys, time, requests
u="http://localhost:3000/orders/"+sys.argv[1]
assert requests.post(u).ok
for i in range(int(sys.argv[2])):
    time.sleep(2)
    if requests.get(u).ok: break
else: sys.exit("never arrived")

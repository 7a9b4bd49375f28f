import sys, requests
u="http://localhost:3000"; n=sys.argv[1]
try:
    assert requests.post(f"{u}/orders/{n}").status_code==201
    assert requests.post(f"{u}/orders/{n}/pay").ok
finally:
    requests.post(u+"/logout")

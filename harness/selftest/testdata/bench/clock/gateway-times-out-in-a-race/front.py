import requests
from serve import route, serve
@route("POST", r"/orders/(\d+)")
def make(r,n):
    try: return requests.post("http://localhost:4000/orders/"+n, timeout=2).status_code, {}
    except requests.RequestException: return 504, {}
serve(3000)

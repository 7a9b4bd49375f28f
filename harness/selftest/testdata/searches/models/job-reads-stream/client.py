"""Like the SDKs, it leaves at the last event, before the response has ended."""
import itertools, sys, urllib.request

response = urllib.request.urlopen(urllib.request.Request("http://localhost:8000" + sys.argv[2], method=sys.argv[1]))
words = b"".join(itertools.takewhile(lambda line: b"[DONE]" not in line, response)).split()
assert words == b"data: one data: two".split(), words

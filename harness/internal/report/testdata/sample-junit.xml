<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="lostreply" time="1.500" tests="4" errors="1" failures="1">
	<testsuite name="mail" tests="2" failures="1" errors="0" id="0" time="1.255">
		<testcase name="S1" classname="mail" time="1.235">
			<system-out><![CDATA[sent once
took 1.235s, attempts=1
ok   push effects (expected=1, actual=1)]]></system-out>
		</testcase>
		<testcase name="S2[mode=a,b]" classname="mail" time="0.020">
			<failure message="FAIL states # 1 (expected=[SENT, SENT], actual=[SENT, ]]&gt;�])" type="fail"><![CDATA[FAIL states # 1 (expected=[SENT, SENT], actual=[SENT, ]]]]><![CDATA[>�])
  scenarios/mail/S2.yaml:12
  at 2: expected SENT, actual ]]]]><![CDATA[>�
  events before it, by worker:
    w1.1: push#1 request, push#1 reply, exit (exit 0)
  last lines of worker w1:
    50% done: a, b
    : :error::mine
    # #[error]
  run it again: lostreply run --run '^S2\[mode=a,b\]$' scenarios/mail/S2.yaml
]]></failure>
			<system-out><![CDATA[100% of #2 with <tags> & "quotes", and C:\paths
took 20ms, attempts=2
FAIL states # 1 (expected=[SENT, SENT], actual=[SENT, ]]]]><![CDATA[>�])
ok   push effects (expected=1, actual=1)]]></system-out>
		</testcase>
	</testsuite>
	<testsuite name="other" tests="2" failures="0" errors="1" id="1" skipped="1" time="1.000">
		<testcase name="S3" classname="other" time="1.000">
			<error message="INCONCLUSIVE w1.1 push#2 reply was not reached" type="inconclusive"><![CDATA[INCONCLUSIVE w1.1 push#2 reply was not reached
  scenarios/other/S 3.yaml:5
  it came to:
    w1.1 push#1 reply
  run it again: lostreply 'scenarios/other/S 3.yaml'
]]></error>
			<system-out><![CDATA[a breakpoint that nobody reaches
took 1s, attempts=1
INCONCLUSIVE w1.1 push#2 reply was not reached]]></system-out>
		</testcase>
		<testcase name="S4" classname="other" time="0.000">
			<skipped message="no node on this machine # not even one"></skipped>
			<system-out><![CDATA[nothing to run it with
took 0s, attempts=0
]]></system-out>
		</testcase>
	</testsuite>
</testsuites>

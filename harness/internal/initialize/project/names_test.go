package project

import (
	"strings"
	"testing"
)

func TestProgramNames(t *testing.T) {
	t.Parallel()
	dir := dirWith(t, "programs: {worker: {command: [python, manage.py, runserver]}, mail: {command: [node, mail.js]}}")
	for commands, want := range map[string]string{
		".venv/bin/python manage.py reconcile, python manage.py runserver": "worker manage-reconcile",
		"node worker.js, python manage.py runserver":                       "worker worker_2",
		"DEBUG=1 node mail.js --now":                                       "mail",
		"python3.11 -u a.py, php -S localhost:80 b.php, java -jar x/c.jar": "a b c",
		"npm run send:mail, node job.js, ./a, ./a":                         "send_mail job_2 a a_2",
	} {
		var f Flags
		for command := range strings.SplitSeq(commands, ", ") {
			f.Programs = append(f.Programs, Program{Name: ProgramName(command), Command: command})
		}
		got, wanted := sortedSet(openWith(t, dir, f).Programs), sortedSet(strings.Fields(want))
		if strings.Join(got, " ") != strings.Join(wanted, " ") {
			t.Errorf("%s: got %s, want %s", commands, got, wanted)
		}
	}
}

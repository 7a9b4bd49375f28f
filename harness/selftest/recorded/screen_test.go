package recorded

import (
	"flag"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"lostreply/harness/internal/report/story"
	"lostreply/harness/internal/try/render"
)

var chromium = flag.String(
	"chromium",
	"",
	"also open the page of each application with this browser, such as /usr/bin/chromium",
)

// expectSize checks that a text has at most some lines, and that none is too wide.
func expectSize(t *testing.T, what, text string, most int) {
	t.Helper()
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	if len(lines) > most {
		t.Errorf("%s has %d lines, want at most %d:\n%s", what, len(lines), most, text)
	}
	for _, line := range lines {
		if width := utf8.RuneCountInString(line); width > render.Width {
			t.Errorf("%s has a line of %d characters:\n%s", what, width, line)
		}
	}
}

// expectOneScreen checks that a busy user can read a result.
func expectOneScreen(t *testing.T, printer render.Printer, r render.Report) {
	t.Helper()
	expectSize(t, "the result", printer.Result(r), 20*len(r.Findings)+2*len(r.Questions)+10)
	isTold := map[string]bool{}
	for _, f := range r.Findings {
		expectSize(t, f.Name, printer.Finding(f), 20)
		expectSize(t, "the story of "+f.Name, strings.Join(f.Story, "\n"), story.MaxLines)
		if f.Mistake != "" && f.Why == "" {
			t.Errorf("%s has lost its Why, as that names something which its story lacks", f.Name)
		}
		if headline := f.Announcement() + f.Mistake; isTold[headline] {
			t.Errorf("two findings say %s", headline)
		} else {
			isTold[headline] = true
		}
	}
}

const widestPicture = 1000 // pixels

var pictureWidth = regexp.MustCompile(`<svg [^>]*width="(\d+)"`)

// expectPicturesFit checks the widths that a page states. With -chromium, it also checks what a browser makes of them.
func expectPicturesFit(t *testing.T, file string) {
	t.Helper()
	page, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, match := range pictureWidth.FindAllSubmatch(page, -1) {
		if width, _ := strconv.Atoi(string(match[1])); width > widestPicture {
			t.Errorf("%s has a picture of %d pixels", file, width)
			break
		}
	}
	if *chromium == "" {
		return
	}
	if err := os.WriteFile(file, append(page, measuring...), 0o644); err != nil {
		t.Fatal(err)
	}
	shown, err := exec.CommandContext(t.Context(), *chromium, "--headless", "--no-sandbox", "--user-data-dir="+t.TempDir(),
		"--window-size=1100,900", "--dump-dom", "file://"+file).
		Output()
	_, result, _ := strings.Cut(string(shown), `<output id="hidden">`)
	if err != nil || !strings.HasPrefix(result, "0<") {
		t.Errorf("Chromium (%v) can't show this many pictures, lanes or texts of %s: %.20s", err, file, result)
	}
}

// measuring is a script that counts what a reader can't see without scrolling sideways.
const measuring = `<script>
let hidden = document.documentElement.scrollWidth > innerWidth ? 1 : 0;
for (const frame of document.querySelectorAll('.result .picture')) {
  const visible = frame.getBoundingClientRect();
  for (const part of frame.querySelectorAll('svg, .lane, text')) {
    const box = part.getBoundingClientRect();
    if (box.left < visible.left - 1 || box.right > visible.right + 1) hidden++;
  }
}
document.body.insertAdjacentHTML('beforeend', '<output id="hid' + 'den">' + hidden + '</output>');
</script>`

import test from "ava";
import { executeTemplate } from "../../src/base/template/execute.ts";
import { parseTemplate } from "../../src/base/template/parse.ts";

const VALUE = {
  ID: "abc",
  Name: "web",
  Count: 3,
  On: true,
  Off: false,
  Empty: "",
  Labels: { b: "2", a: "1" },
  List: ["x", "y"],
  Ports: [{ Target: 80 }, { Target: 443 }],
  Deep: { Er: { Text: "down" } },
};

// Expected output of Go's text/template with Docker's functions.
const OUTPUTS: Readonly<Record<string, string>> = {
  "plain text": "plain text",
  "{{.ID}} {{ .Name }}": "abc web",
  "{{.Deep.Er.Text}}": "down",
  "{{.Count}} {{.On}}": "3 true",
  "{{.Labels}} {{.List}}": "map[a:1 b:2] [x y]",
  "{{.Nope}}": "<no value>",
  "{{json .Labels}}": '{"b":"2","a":"1"}',
  "{{.Name | upper | lower | title}}": "Web",
  '{{join .List ","}}': "x,y",
  '{{index (split "a-b" "-") 1}}': "b",
  '{{truncate .ID 2}}|{{pad .ID 1 2}}|{{printf "%-5s|%q|%d%%" .ID .Name .Count}}':
    'ab| abc  |abc  |"web"|3%',
  '{{index .Labels "a"}}{{(index .Ports 1).Target}}{{len .List}}': "14432",
  "{{if .On}}yes{{else}}no{{end}} {{if .Off}}yes{{else}}no{{end}}": "yes no",
  '{{if eq .Name "api"}}1{{else if eq .Name "web"}}2{{else}}3{{end}}': "2",
  "{{if and .On (not .Empty)}}both{{end}}{{if or .Empty .Off}}either{{end}}": "both",
  "{{range .List}}<{{.}}>{{end}}": "<x><y>",
  "{{range $i, $e := .List}}{{$i}}{{$e}}{{end}}": "0x1y",
  "{{range $k, $v := .Labels}}{{$k}}={{$v}};{{end}}": "a=1;b=2;",
  "{{range .Ports}}{{.Target}}/{{$.Name}} {{end}}": "80/web 443/web ",
  "{{range .Empty}}x{{else}}none{{end}}": "none",
  "{{with .Deep.Er}}{{.Text}}{{end}}{{with .Empty}}x{{else}}y{{end}}": "downy",
  "{{$x := .Name}}{{$x}}{{$x}}": "webweb",
  "a  {{- .ID -}}  b": "aabcb",
  "{{/* a comment */}}x": "x",
  '{{println .ID}}{{print "a" 1}}': "abc\na1",
  '{{"a\\tb"}}{{`raw\\n`}}': "a\tbraw\\n",
  '{{"}}"}}': "}}",
  "{{truncate .ID 9}}|{{pad .ID 0 0}}": "abc|abc",
  "{{gt .Count 2}} {{le 1 1}} {{ne 1 2}}": "true true true",
  '{{printf "%03d|%+d|% d|%-4d|%x|%#X|%o|%b|%c" 7 7 7 7 255 255 8 5 65}}':
    "007|+7| 7|7   |ff|0XFF|10|101|A",
  '{{printf "%05d|%.3d|%+04d" -42 7 7}}': "-0042|007|+007",
  '{{printf "%x|%X|% x|%03s|%.2s|%5.1s|" "hé" "hi" "hi" "1" "abc" "abc"}}':
    "68c3a9|6869|68 69|001|ab|    a|",
  '{{printf "%.2f|%06.1f|%e|%g|%v|%+.1f" 3.14159 2.55 12345.678 0.00001 1.5 2}}':
    "3.14|0002.5|1.234568e+04|1e-05|1.5|+2.0",
  '{{printf "%d|%s|%" "a" 1}}': "%!d(string=a)|%!s(int=1)|%!(NOVERB)",
  '{{printf "%s %s" "a"}}{{printf "%s" "a" "b" 1}}': "a %!s(MISSING)a%!(EXTRA string=b, int=1)",
  '{{printf "%[2]s %[1]s|%*d|%t|%v" "a" "b"}}': "b a|%!d(BADINDEX)|%!t(BADINDEX)|%!v(BADINDEX)",
  '{{printf "%*d|%T|%v" 4 1 "x" .Labels}}': "   1|string|map[a:1 b:2]",
  '{{printf "%q" "a\\tb\\x00é"}}{{printf "%q" .List}}': '"a\\tb\\x00é"["x" "y"]',
  '{{slice "abcdef" 1 3}}{{slice "abc" 1}}{{slice .List 1}}{{slice "é" 0 1}}': "bcbc[y]\ufffd",
  '{{print 1 2 "a" 3 4}}|{{len "é"}}|{{index .Labels "none"}}|': "1 2a3 4|2||",
  '{{html "<a&b>"}} {{js "it\'s"}} {{urlquery "a b&c"}}': "&lt;a&amp;b&gt; it\\'s a+b%26c",
};

for (const [template, expected] of Object.entries(OUTPUTS)) {
  test(`template: ${JSON.stringify(template)}`, (t) => {
    const parsed = parseTemplate(template);
    t.true(parsed.ok, parsed.ok ? "" : parsed.error);
    if (!parsed.ok) return;

    t.deepEqual(executeTemplate(parsed.value, VALUE, { strict: false }), {
      ok: true,
      value: expected,
    });
  });
}

const PARSE_ERRORS: Readonly<Record<string, RegExp>> = {
  "{{.ID": /unclosed action/,
  "{{if .On}}x": /unexpected EOF/,
  "{{end}}": /unexpected \{\{end\}\}/,
  "{{}}": /missing value for command/,
  "{{.ID | }}": /missing value for command/,
  "{{.ID ^}}": /unexpected "\^"/,
  "{{(.ID}}": /unclosed left paren/,
};

for (const [template, expectedError] of Object.entries(PARSE_ERRORS)) {
  test(`template: refuses ${JSON.stringify(template)}`, (t) => {
    const parsed = parseTemplate(template);

    t.false(parsed.ok);
    if (!parsed.ok) t.regex(parsed.error, expectedError);
  });
}

const EXECUTION_ERRORS: Readonly<Record<string, RegExp>> = {
  "{{.Nope}}": /no field \.Nope here: use one of \.ID, \.Name/,
  "{{nope .ID}}": /function "nope" not defined: use one of and, eq/,
  "{{$x}}": /undefined variable "\$x"/,
  "{{pad .ID -1 1}}": /-1 is not a number of characters/,
  "{{truncate .ID -1}}": /-1 is not a number of characters/,
  "{{.ID .Name}}": /can't give argument to non-function/,
  "{{slice .ID 4}}": /error calling slice: index out of range: 4/,
  "{{slice .ID 2 1}}": /error calling slice: invalid slice index: 2 > 1/,
};

for (const [template, expectedError] of Object.entries(EXECUTION_ERRORS)) {
  test(`template: fails to execute ${JSON.stringify(template)}`, (t) => {
    const parsed = parseTemplate(template);
    t.true(parsed.ok);
    if (!parsed.ok) return;
    const executed = executeTemplate(parsed.value, VALUE, { strict: true });

    t.false(executed.ok);
    if (!executed.ok) t.regex(executed.error, expectedError);
  });
}

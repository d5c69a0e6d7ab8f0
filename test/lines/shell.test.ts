// Tests how the shell's syntax around a pasted line is read.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { isRefusal } from "../../src/core/refusal.ts";
import { escapedText } from "../../src/core/verbs/command-text.ts";
import { readShellLine } from "../../src/language/guessing/shell/read.ts";
import { asTyped } from "../../src/language/guessing/shell/syntax.ts";

const read = (line: string) => readShellLine(escapedText(line), 5_000);

test("one command is left, and what stood around it is named", () => {
  for (const [line, ...expected] of [
    ["# it's first\n$ kubectl get \\\n  nodes # it's all", "kubectl get   nodes"],
    ["get nodes # a comment", "get nodes"],
    ["watch -n 5 'kubectl get pods | grep a'", "kubectl get pods | grep a", "watch -n 5"],
    [
      "sudo k3s kubectl get pods 2>/dev/null | grep a || true",
      "kubectl get pods | grep a",
      "sudo",
      "2>/dev/null",
      "|| true",
    ],
    ["POD=$(kubectl get pods -o name)", "kubectl get pods -o name", "POD="],
    ["helm get values a > a.yaml; echo done", "helm get values a", "> a.yaml", "echo done"],
    ["KUBECONFIG=eu kubectl delete pod a", "kubectl --kubeconfig=eu delete pod a"],
    ["kubectl annotate es a at=$(date +%s)", "kubectl annotate es a at=5"],
    ["kustomize build a | kubectl apply -f - -n b", "kubectl apply -f - -n b", "kustomize build a |"],
    ["cat a.sql | kubectl exec -i db -- psql", "kubectl exec -i db -- psql < a.sql"],
  ]) {
    const { text, leftOut } = read(line);
    assert.deepEqual([asTyped(text), ...leftOut], expected);
  }
});

test("quotes, reasons, commands for a pod and the bot's own commands stay as they are", () => {
  for (const line of [
    `kubectl set env a A='$B # <c> && d' E="it's > 1"`,
    "kubectl get pods | awk '{print $1}' | grep \"<none>\"",
    "helm rollback a because of # 12; it costs $US > 5",
    "helm upgrade a --set b=c;d,e=#fff,f=g>h",
    "kubectl exec a -- echo $HOME && ls",
    "kubectl cp a:/b.tar b-$(date +%F).tar",
    "watch flux --for 1h",
    "note kubectl get $POD # failed",
  ])
    assert.equal((read(line) ?? { text: escapedText(line) }).text, escapedText(line));
});

test("Guarantee (phrases): a variable or a placeholder in a pasted line is never taken for a value", () => {
  for (const blank of ["$TAG", "<new tag>", "$(git describe)"])
    for (const line of [`kubectl set env a TAG=${blank}`, `helm upgrade a --set "tag=${blank}"`])
      assert.ok(read(line).message.includes(`“${blank}”`), line);
  assert.equal(read("kubectl logs <pod> -n a").choices[0].command, "get pods -n a");
});

test("nobody is asked to fill in a credential", () => {
  for (const line of [
    "kubectl create secret generic a --from-literal=password=$VALUE",
    'helm upgrade a b/c --set "auth.clientSecret=$(cat a)"',
    "kubectl get pods --token <yours>",
    "kubectl set env a B=$GITHUB_TOKEN",
  ])
    assert.match(read(line).hint, /^Never fill in a password/, line);
  assert.match(read("kubectl describe secret $SECRET").hint, /^Fill in/);
});

test("a loop or a condition is declined whole", () => {
  for (const line of [
    "for a in b c; do kubectl get pods -l app=$a; done",
    "# all of them\nfor a in $(kubectl get ns -o name)\ndo\n  helm list -n $a\ndone",
    "for ((i=0; i<3; i++)); do kubectl exec a -- date; done",
    "NS=a; until kubectl get ns $NS; do sleep 1; done",
    "kubectl get pods -o name | while read a; do kubectl delete $a; done",
    "kubectl cordon a && for b in c; do kubectl delete pod c; done",
    "if kubectl get ns a; then kubectl delete ns a; fi",
  ])
    assert.match(read(line).message, /runs no (loops|conditions)/, line);
});

test("a loop that is only text is no loop", () => {
  for (const line of [
    "kubectl exec a -- sh -c 'for a in b; do date; done'",
    "kubectl apply -f - <<EOF\ndata:\n  run: |\n    for a in b; do date; done\nEOF",
    "kubectl delete pod a because it hangs; while we do that nothing gets done",
    "note we ran; for a in b; do kubectl delete pod a; done",
    "if flux is stuck then restart it",
  ])
    assert.doesNotMatch(read(line)?.message ?? "", /runs no/, line);
});

test("a quoted pattern of a read is no placeholder", () => {
  for (const line of [
    'kubectl logs deploy/web | grep -v "cause=<nil>"',
    "kubectl logs web | grep -i “<body>” | tail -3",
    'kubectl get pods -l app=web|egrep -e "a|<b>" -e "Hello {{ name }}"',
    'kubectl logs web --grep="<br>"',
    'kubectl logs web | jq "select(.cause != \\"<nil>\\")"',
    'flux tree ks web | grep "<empty>"',
  ])
    assert.equal(read(line).text, escapedText(line));
});

test("Guarantee (phrases): beside a quoted pattern, variables and placeholders are still not taken for values", () => {
  for (const [line, blanks] of [
    ['kubectl logs "<pod>" | grep "<nil>"', "“<pod>”"],
    ['kubectl logs web | grep "<nil> $ID"', "“$ID”"],
    ["kubectl logs web | grep <id>", "“<id>”"],
    ['kubectl get pods | grep "<nil>" && kubectl delete pod "<pod>"', "“<pod>”"],
    ['kubectl get pods | grep "<nil>"\nkubectl delete pod "<pod>"', "“<pod>”"],
    ['kubectl set env web A=b|grep "C=<value>"', "“<value>”"],
  ])
    assert.ok(read(line).message.endsWith(`no value for ${blanks}.`), line);
});

test("several commands get a button each, unless one switches the context", () => {
  const commands = ["flux suspend hr a", "flux resume hr a"];
  for (const between of [" && ", "; sleep 5; ", "\n"])
    assert.deepEqual(
      read(commands.join(between)).choices.map(({ command }) => command),
      commands,
    );
  assert.equal(read("kubectl config use-context eu && kubectl delete pod a").choices, undefined);
});

test("no word but a comment is dropped in silence", async () => {
  const shapes = ["%", "> %", "2>%", "< %", "&& %", "; %", "|| %", "| %", "\n%", "\\\n%", "'# %'", "-- %", "because %"];
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...shapes), { maxLength: 5 }), (pieces) => {
      const result = read(`kubectl get ${pieces.map((piece, at) => piece.replace("%", `word${at}`)).join(" ")}`);
      assert.ok(!isRefusal(result) && pieces.every((_, at) => JSON.stringify(result).includes(`word${at}`)));
    }),
  );
});

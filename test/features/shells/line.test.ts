// Tests which lines ask for a shell, and how they are read.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isShellLine } from "../../../src/cli/shell/index.ts";
import { parseTypedCode } from "../../../src/core/ids.ts";
import { placeShellLine, readShellLine } from "../../../src/features/shells/line.ts";

const read = (line) => readShellLine(line.split(" "));

test("every spelling of kubectl's flags gives the same shell", () => {
  const expected = {
    target: "cart-0",
    cluster: "prod",
    namespace: "shop",
    container: "app",
    command: ["sh", "-c", "-t"],
  };

  for (const head of [
    "kubectl exec -it cart-0 -n shop -c app --context prod",
    "exec -ti --namespace=shop --container=app --context=prod cart-0",
    "k --context prod -n shop exec cart-0 -i -t -c=app",
    "oc exec --stdin --tty=true -nshop -capp --cluster prod cart-0",
    "exec -itn shop cart-0 -c other --container app --context prod --cluster prod",
    "exec -qitc app cart-0 --namespace shop --context prod",
    "exec -t=false -i=1 -t cart-0 -n shop -c app --context prod",
  ]) {
    assert.ok(isShellLine(`${head} -- sh`.split(" ")), head);
    assert.deepEqual(read(`${head} -- sh -c -t`), expected, head);
  }
});

test("Guarantee (agents): a shell goes where the current context points, unless its line names a place", () => {
  const place = (head, name) => {
    const typed = { words: `kubectl exec ${head} -- sh`.split(" "), context: { name, namespace: "web" } };
    const { line, message } = placeShellLine(typed, ["production", "staging"]);
    return message ?? `${line.cluster} ${line.namespace}`;
  };

  assert.equal(place("-it cart", "staging"), "staging web");
  assert.equal(place("-itn shop cart", "staging"), "staging shop");
  assert.equal(place("-it cart --cluster production", "kind-dev"), "production web");
  assert.equal(place("-it production:shop/cart", "staging"), "null null");
  assert.match(place("-it cart", "kind-dev"), /“kind-dev”, is not the name of one of the bot's clusters/);
});

test("a line without both input and a terminal is no shell", () => {
  for (const line of [
    "exec cart -- sh -it",
    "exec -i cart -- sh",
    "exec -t cart -- sh",
    "exec -it=false cart -- sh",
    "exec -it --stdin=false cart -- sh",
    "kubectl attach -it cart",
    "kubectl run -it exec -- sh",
    "",
  ])
    assert.equal(isShellLine(line.split(" ")), false, line);
});

test("nothing of a line is dropped or misread", () => {
  const refused = {
    "exec -it cart --as admin -- sh": /does not take “--as”/,
    "exec -it cart --image busybox -- sh": /does not take “--image”/,
    "exec -it cart --rm -c app -- sh": /does not take “--rm”/,
    "exec -itx cart -- sh": /does not take “-x”/,
    "--kubeconfig=a exec -it cart -- sh": /does not take “--kubeconfig”/,
    "exec -it cart --tty=perhaps -- sh": /does not take “--tty”/,
    "exec -it cart -n -- sh": /lacks its value/,
    "exec -it cart --context a --cluster b -- sh": /different clusters/,
    "exec -it cart sh -c ls": /then --/,
    "exec -it cart because slow -- sh": /then --/,
    "exec -it cart --": /then --/,
    "exec -it -- sh": /names no pod/,
    "exec -it cart -- sh\u001b[2J": /control character/,
  };
  for (const [line, says] of Object.entries(refused)) assert.match(read(line).message, says, line);
});

test("Guarantee (secrets): a shell's line with a credential is refused, and not repeated", () => {
  const token = `ghp_${"a1B2".repeat(9)}`;
  for (const line of [`exec -it cart -- app --token=${token}`, `exec -it ${token} -- sh`]) {
    assert.equal(read(line).code, "contains-credential");
    assert.doesNotMatch(JSON.stringify(read(line)), /ghp_/);
  }
});

test("a code may be typed in any case, with any dash and with look-alikes", () => {
  for (const typed of ["4K70-1QXA", "4k7o–lqxa", " 4K7O IQXA ", "4k701qxa"])
    assert.equal(parseTypedCode(typed), "4k701qxa");
  for (const typed of ["", "4K70-1QX", "4K70-1QXAA", "4K70-1QXU"]) assert.equal(parseTypedCode(typed), null);
});

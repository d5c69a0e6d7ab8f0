// Tests pipes and quoted text on the whole bot: whole listings are searched, and no change runs without its pipe.
import assert from "node:assert/strict";
import { test } from "node:test";
import { demoWithoutLimits } from "../phrases/demo.ts";
import { sendCommand } from "../support/chat.ts";
import { ana } from "../support/test-env.ts";

const testEnv = await demoWithoutLimits();
const ask = (command: string): Promise<string> => sendCommand(testEnv, ana, command);

test("a pipe filters exact commands, phrases and kubectl's lines", async () => {
  for (const line of ["get pods -n shop", "show me the pods in shop", "kubectl get po -n shop"]) {
    const answer = await ask(`${line} | grep “cart-”`);
    assert.match(answer, /3 of \d+ (?:rows|lines) match.*cart-2/s, line);
    assert.doesNotMatch(answer, /checkout/, line);
  }
  assert.doesNotMatch(await ask("alerts | grep -i disk"), /HighErrorRate/);
  assert.match(await ask("history checkout --grep v2.41.2"), /1 of 4 rows matches/);
});

test("a pipe searches the rows that an answer folds or leaves out, or says that it could not", async () => {
  assert.match(await ask("events shop | grep Normal | wc -l"), /\d\d+ of \d+ rows match/);
  assert.match(await ask("status | grep sts/cart"), /1 of \d\d rows matches/);
  assert.match(await ask("get pods -n shop --limit 2 | grep payments"), /0 of 2 rows match.*were not searched/s);
});

test("Guarantee (input): A change that is followed by a pipe is refused, and never requested or offered", async () => {
  for (const line of ["restart cart", "please restart cart", "kubectl rollout restart sts/cart", "scale cart", "halt"])
    assert.match(await ask(`${line} | grep x`), /A pipe filters the answer of a read.*Nothing was requested/s, line);
  assert.match(await ask("approvals"), /No open requests/);
});

test("a pipe in a reason stays in it, and the audit log is searched by people's names", async () => {
  await ask("restart cart because ps | grep java hangs");
  assert.match(await ask("audit cart | grep ana | grep 'grep java'"), /[1-9]\d* of \d+ rows? match/);
});

test("with quotes, only the quoted text is sought, and none of its words is a name or a keyword", async () => {
  const lines = {
    'search "handshake failed" in the logs of payments': 'search "handshake failed" payments',
    'search payments for "restart cart at 5"': 'search "restart cart at 5" payments',
    'search "a=b" in payments --since 2h': 'search "a=b" payments --since 2h',
    "grep “because -v dry run” in payments logs": 'search "because -v dry run" payments',
    'find "cart" in the logs': 'search "cart"',
    'search "GET /x" 500 payments': '"GET /x" 500',
    'add a note "use --incident 5 now"': 'note "use --incident 5 now"',
    'open an incident called "search is down tonight" for cart': "incident search is down tonight",
  };
  for (const [line, expected] of Object.entries(lines)) {
    const answer = await ask(line);
    assert.ok(answer.includes(expected), `${line}\n${answer}`);
  }
});

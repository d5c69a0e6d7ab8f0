// Tests how the proxy variables are read, and what a proxy is asked to connect to. No connection is made.
import assert from "node:assert/strict";
import { test } from "node:test";
import { proxyFor } from "../../../src/integrations/https/proxy-variables.ts";
import { resolveTunnelTarget } from "../../../src/integrations/https/resolve.ts";
import { useNames } from "../../support/names.ts";

const isProxied = (url: string, NO_PROXY: string): boolean =>
  proxyFor(url, { HTTPS_PROXY: "proxy:1", HTTP_PROXY: "proxy:1", NO_PROXY }) !== null;

const entries: readonly (readonly [noProxy: string, direct: readonly string[], proxied: readonly string[]])[] = [
  ["", ["localhost", "127.0.0.2:9", "[::1]"], ["a.example", "10.0.0.1", "local.localhost"]],
  ["*", ["a.example", "10.0.0.1"], []],
  ["a.example", ["a.example", "b.a.example:8", "A.Example"], ["ba.example", "example", "a.example.test"]],
  [".a.example", ["b.a.example"], ["a.example"]],
  ["*.a.example", ["b.a.example"], ["a.example"]],
  [" X.example , ,a.example:443", ["x.example", "a.example"], ["a.example:8443"]],
  ["10.0.0.0/8,fd00::/8", ["10.1.2.3:9090", "[fd00::1]"], ["11.0.0.1", "[fe00::1]", "a.example"]],
  ["10.0.0.1,10.0.0.2:80,fd00::1,[fd00::2]:443", ["10.0.0.1", "[fd00:0::1]", "[fd00::2]"], ["10.0.0.2", "[fd00::2]:1"]],
  ["::/0", ["[fd00::1]"], ["10.0.0.1"]],
  ["0.1,10.0.0.0/99,:443,/", [], ["10.0.0.1", "a.example"]],
];

for (const [noProxy, direct, proxied] of entries)
  test(`NO_PROXY “${noProxy}” means what it means to Go`, () => {
    assert.deepEqual(
      [...direct, ...proxied].filter((host) => isProxied(`https://${host}/`, noProxy)),
      proxied,
    );
  });

test("each scheme has its variable, upper case wins, and an empty one is not set", () => {
  const env = { HTTPS_PROXY: "", https_proxy: "secure:1", HTTP_PROXY: "https://plain", http_proxy: "other:1" };
  const origins = ["https", "wss", "http", "ws"].map((scheme) => proxyFor(`${scheme}://a.example`, env)?.origin);
  assert.deepEqual(origins, ["http://secure:1", "http://secure:1", "https://plain", "https://plain"]);
  assert.equal(proxyFor("https://a.example", { HTTP_PROXY: "plain:1" }), null);
  assert.equal(proxyFor("https://a.example", { ...env, no_proxy: "example" }), null);
});

test("Guarantee (secrets): The password in a proxy variable is in no message, also when the variable can't be read", () => {
  assert.deepEqual(proxyFor("https://a.example", { HTTPS_PROXY: "bot:p%40ss%2F100%@proxy:3128" }), {
    origin: "http://proxy:3128",
    source: "HTTPS_PROXY",
    authorization: `Basic ${btoa("bot:p@ss/100%")}`,
  });
  for (const HTTPS_PROXY of ["http://bot:12/34@proxy", "http://bot:12#34@proxy", "socks5://bot:12@proxy", "bot:12@"])
    assert.throws(() => proxyFor("https://a.example", { HTTPS_PROXY }), {
      message: "HTTPS_PROXY is not the address of an HTTP proxy, such as http://proxy.example.com:3128",
    });
});

const targetOf = (url: string, privateAddresses: boolean, withinMs = 10_000): Promise<string> => {
  const over = new AbortController();
  const timer = setTimeout(() => over.abort(), withinMs);
  return resolveTunnelTarget(new URL(url), { privateAddresses, onlyPrivate: url.startsWith("http:") }, over.signal)
    .catch((error: Error) => error.message)
    .finally(() => clearTimeout(timer));
};

test("Guarantee (input): A proxy is not asked for a name that resolves to a forbidden address, or for one that the bot can't check", async (t) => {
  useNames(t, {
    "public.test": ["93.184.216.34"],
    "private.test": ["10.0.0.1"],
    "mixed.test": ["93.184.216.34", "10.0.0.1"],
    "never.test": ["10.0.0.1", "169.254.0.1"],
    "slow.test": "silent",
  });
  assert.equal(await targetOf("https://public.test", false), "public.test");
  assert.equal(await targetOf("https://private.test", true), "private.test");
  assert.match(await targetOf("https://mixed.test", false), /private network address/);
  assert.match(await targetOf("https://never.test", true), /never calls/);
  assert.match(await targetOf("http://public.test", true), /for private networks only/);
  assert.match(await targetOf("https://unknown.test", false), /can't resolve .* only with allowPrivateNetwork/);
  assert.match(await targetOf("https://slow.test", false, 10), /can't resolve/);
  assert.match(await targetOf("http://unknown.test", true), /can't resolve .* only with https/);
  assert.equal(await targetOf("https://unknown.test", true), "unknown.test");
  assert.equal(await targetOf("http://private.test", true), "10.0.0.1");
});

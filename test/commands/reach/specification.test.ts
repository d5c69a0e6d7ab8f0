// Holds `reach` to the NetworkPolicy specification: the API reference of networking.k8s.io/v1, and the concept page.
import assert from "node:assert/strict";
import { test } from "node:test";
import { parse } from "yaml";
import { ask, clusterDns, declaring, inNamespace, namespace, pod, policy, selecting, service } from "./objects.ts";

const dbPorts = declaring(
  { name: "sql", containerPort: 5432 },
  { name: "stats", containerPort: 8125, protocol: "UDP" },
  { containerPort: 5432, protocol: "UDP" },
  { containerPort: 5432, protocol: "SCTP" },
);
const onHost = (ip) => [ip, { hostNetwork: true }, { hostIP: ip }];
const cluster = [
  ...clusterDns,
  namespace("shop", { team: "store" }),
  namespace("data", { team: "data", tier: "prod" }),
  pod("shop/web", { app: "web", tier: "front" }, "10.1.1.1"),
  pod("shop/db", { app: "db" }, "10.1.1.2", dbPorts),
  pod("shop/batch", { app: "batch" }, "10.1.1.3"),
  pod("data/web", { app: "web" }, "10.1.2.1"),
  pod("data/etl", { app: "etl" }, "10.1.2.2"),
  pod("shop/near-agent", { app: "agent" }, ...onHost("192.168.0.1")),
  pod("shop/far-agent", { app: "agent" }, ...onHost("192.168.0.2")),
  service("shop/orders", { selector: { app: "db" }, ports: [{ port: 80, targetPort: "sql" }] }),
];

const db = selecting({ app: "db" });
const web = selecting({ app: "web" });
const ingress = (...rules) => ({ ...db, policyTypes: ["Ingress"], ingress: rules });
const egress = (...rules) => ({ ...web, policyTypes: ["Egress"], egress: rules });
const from = (...peers) => ingress({ from: peers });
const to = (...peers) => egress({ to: peers });
const onPorts = (...ports) => ingress({ ports });
const expression = (key, operator, values) => ({ matchExpressions: [{ key, operator, values }] });
const block = (cidr, ...except) => ({ ipBlock: { cidr, except } });
const dnsRule = { to: [inNamespace("kube-system")], ports: [{ port: 53, protocol: "UDP" }] };

const [webToDb, batchToDb, otherWebToDb, etlToDb] = ["shop/web", "shop/batch", "data/web", "data/etl"].map(
  (caller) => `${caller} shop/pod/db:5432`,
);
const byName = "shop/web orders";

/** What the specification says, the policies in `shop`, the question, and the verdict. */
const cases = [
  ["without a policy, pods are not isolated", [], webToDb, "yes"],
  ["a policy isolates only the pods that it selects", [{ ...selecting({ app: "batch" }) }], webToDb, "yes"],
  ["a policy selects only in its namespace", [{ podSelector: {} }], "shop/web data/pod/etl:80", "yes"],
  ["an empty podSelector selects every pod", [{ podSelector: {} }], webToDb, "no"],
  ["a missing podSelector is an empty one", [{}], webToDb, "no"],
  ["default policyTypes: Ingress always", [{ ...db, egress: [{}] }], webToDb, "no"],
  [
    "default policyTypes: Egress if it has egress rules",
    [{ ...web, egress: [{ ports: [{ port: 1 }] }] }],
    webToDb,
    "no",
  ],
  ["default policyTypes: no Egress without egress rules", [web], webToDb, "yes"],
  ["default policyTypes: no Egress for an empty list", [{ ...web, egress: [] }], webToDb, "yes"],
  ["Egress alone does not isolate ingress", [{ ...db, policyTypes: ["Egress"] }], webToDb, "yes"],
  [
    "rules of a type that is not listed don't isolate",
    [{ ...web, policyTypes: ["Ingress"], egress: [{ ports: [{ port: 1 }] }] }],
    webToDb,
    "yes",
  ],
  [
    "rules of a type that is not listed don't allow",
    [ingress(), { ...db, policyTypes: ["Egress"], ingress: [{}] }],
    webToDb,
    "no",
  ],
  ["an empty ingress list allows nothing", [ingress()], webToDb, "no"],
  ["an empty egress list allows nothing", [egress()], webToDb, "no"],
  ["an empty ingress rule allows everything", [ingress({})], etlToDb, "yes"],
  ["an empty egress rule allows everything", [egress({})], webToDb, "yes"],
  ["an empty from list matches all sources", [from()], etlToDb, "yes"],
  ["an empty ports list matches all ports", [ingress({ from: [web], ports: [] })], webToDb, "yes"],
  ["a podSelector matches its pods", [from(web)], webToDb, "yes"],
  ["a podSelector matches no other pods", [from(web)], batchToDb, "no"],
  ["a podSelector alone stays in the policy's namespace", [from(web)], otherWebToDb, "no"],
  ["an empty podSelector is the whole own namespace", [from({ podSelector: {} })], batchToDb, "yes"],
  ["an empty podSelector is no other namespace", [from({ podSelector: {} })], etlToDb, "no"],
  ["an empty namespaceSelector is all namespaces", [from({ namespaceSelector: {} })], etlToDb, "yes"],
  ["a null namespaceSelector is a missing one", [from({ ...web, namespaceSelector: null })], otherWebToDb, "no"],
  [
    "an empty namespaceSelector is nothing outside the cluster",
    [to({ namespaceSelector: {} })],
    "shop/web 203.0.113.9:443",
    "no",
  ],
  [
    "a namespaceSelector matches by labels",
    [from({ namespaceSelector: { matchLabels: { team: "data" } } })],
    etlToDb,
    "yes",
  ],
  [
    "a namespaceSelector does not add the own namespace",
    [from({ namespaceSelector: { matchLabels: { team: "data" } } })],
    webToDb,
    "no",
  ],
  ["every namespace has kubernetes.io/metadata.name", [from(inNamespace("data"))], etlToDb, "yes"],
  [
    "a namespace has no label called name",
    [from({ namespaceSelector: { matchLabels: { name: "data" } } })],
    etlToDb,
    "no",
  ],
  ["both selectors in one entry: both hold", [from({ ...inNamespace("data"), ...web })], otherWebToDb, "yes"],
  [
    "both selectors in one entry: the namespace is not enough",
    [from({ ...inNamespace("data"), ...web })],
    etlToDb,
    "no",
  ],
  ["both selectors in one entry: the labels are not enough", [from({ ...inNamespace("data"), ...web })], webToDb, "no"],
  ["two entries: the namespace is enough", [from(inNamespace("data"), web)], etlToDb, "yes"],
  ["two entries: the labels are enough", [from(inNamespace("data"), web)], webToDb, "yes"],
  ["all matchLabels must hold", [from(selecting({ app: "web", tier: "back" }))], webToDb, "no"],
  ["In", [from({ podSelector: expression("app", "In", ["web", "api"]) })], webToDb, "yes"],
  ["In needs the label", [from({ podSelector: expression("tier", "In", ["front"]) })], batchToDb, "no"],
  ["NotIn", [from({ podSelector: expression("app", "NotIn", ["web"]) })], webToDb, "no"],
  ["NotIn holds without the label", [from({ podSelector: expression("tier", "NotIn", ["front"]) })], batchToDb, "yes"],
  ["Exists", [from({ namespaceSelector: expression("tier", "Exists") })], etlToDb, "yes"],
  ["DoesNotExist", [from({ namespaceSelector: expression("tier", "DoesNotExist") })], etlToDb, "no"],
  [
    "matchLabels and matchExpressions must both hold",
    [from({ podSelector: { ...web.podSelector, ...expression("tier", "DoesNotExist") } })],
    webToDb,
    "no",
  ],
  [
    "a rule needs its peer and its port",
    [ingress({ from: [web], ports: [{ port: 1 }] }, { from: [db], ports: [{ port: 5432 }] })],
    webToDb,
    "no",
  ],
  ["one of a rule's ports is enough", [onPorts({ port: 1 }, { port: 5432 })], webToDb, "yes"],
  ["the protocol defaults to TCP", [onPorts({ port: 5432 })], `${webToDb}/udp`, "no"],
  ["UDP does not allow TCP", [onPorts({ port: 5432, protocol: "UDP" })], webToDb, "no"],
  ["SCTP allows SCTP", [onPorts({ port: 5432, protocol: "SCTP" })], `${webToDb}/sctp`, "yes"],
  ["a protocol without a port is all its ports", [onPorts({ protocol: "UDP" })], "shop/web pod/db:stats", "yes"],
  ["endPort includes the first port", [onPorts({ port: 5432, endPort: 5500 })], webToDb, "yes"],
  ["endPort includes the last port", [onPorts({ port: 5000, endPort: 5432 })], webToDb, "yes"],
  ["endPort includes no more", [onPorts({ port: 5000, endPort: 5431 })], webToDb, "no"],
  ["a named port in ingress is the selected pod's", [onPorts({ port: "sql" })], webToDb, "yes"],
  ["a named port needs its protocol", [onPorts({ port: "sql", protocol: "UDP" })], `${webToDb}/udp`, "no"],
  ["a name that the pod lacks matches nothing", [onPorts({ port: "http" })], webToDb, "no"],
  ["a named port in egress is the destination's", [egress({ ports: [{ port: "sql" }] })], webToDb, "yes"],
  [
    "a named port in egress matches no outside address",
    [egress({ ports: [{ port: "sql" }] })],
    "shop/web 203.0.113.9:5432",
    "no",
  ],
  ["policies see the pod's port", [onPorts({ port: 5432 })], byName, "yes"],
  ["policies don't see the Service's port", [onPorts({ port: 80 })], byName, "no"],
  ["policies add up", [ingress(), from(web), from(db)], webToDb, "yes"],
  ["no policy takes away what another allows", [ingress({}), { podSelector: {} }], etlToDb, "yes"],
  ["egress must allow it too", [from(web), egress()], webToDb, "no"],
  ["ingress must allow it too", [to(db), ingress()], webToDb, "no"],
  ["both ends allow it", [to(db), from(web)], webToDb, "yes"],
  [
    "replies are always allowed",
    [
      { ...web, policyTypes: ["Ingress"] },
      { ...db, policyTypes: ["Egress"] },
    ],
    webToDb,
    "yes",
  ],
  ["an ipBlock allows its addresses", [to(block("203.0.113.0/24"))], "shop/web 203.0.113.255:443", "likely"],
  ["an ipBlock allows no others", [to(block("203.0.113.0/25"))], "shop/web 203.0.113.128:443", "no"],
  ["except takes addresses out", [to(block("0.0.0.0/0", "203.0.113.0/24"))], "shop/web 203.0.113.9:443", "no"],
  [
    "except denies nothing that another rule allows",
    [to(block("0.0.0.0/0", "203.0.113.0/24"), block("203.0.113.9/32"))],
    "shop/web 203.0.113.9:443",
    "likely",
  ],
  ["an IPv6 block", [to(block("2001:db8::/64"))], "shop/web [2001:DB8:0::7]:443", "likely"],
  ["an IPv6 exception", [to(block("2001:db8::/32", "2001:db8::/64"))], "shop/web [2001:db8::7]:443", "no"],
  ["0.0.0.0/0 holds no IPv6 address", [to(block("0.0.0.0/0"))], "shop/web [2001:db8::7]:443", "no"],
  ["::/0 holds no IPv4 address", [to(block("::/0"))], "shop/web 203.0.113.9:443", "no"],
  ["an ipBlock is not meant for pods", [from(block("10.1.0.0/16"))], webToDb, "likely"],
  ["rewriting of a Service's address is undefined", [to(block("10.96.0.0/12"))], "shop/web 10.96.0.20:80", "unknown"],
  [
    "a pod can't block access to itself",
    [{ podSelector: {}, policyTypes: ["Ingress", "Egress"] }],
    "shop/db pod/db:5432",
    "yes",
  ],
  ["traffic from the pod's node is allowed", [ingress()], "shop/near-agent pod/db:5432", "yes"],
  ["traffic from another node is not", [ingress()], "shop/far-agent pod/db:5432", "no"],
  ["traffic to the pod's node is allowed", [egress()], "shop/web 192.168.0.1:10250", "likely"],
  [
    "an ipBlock matches a pod on the host network",
    [from(block("192.168.0.0/24"))],
    "shop/far-agent pod/db:5432",
    "yes",
  ],
  [
    "selectors on hostNetwork peers are undefined",
    [from(selecting({ app: "agent" }))],
    "shop/far-agent pod/db:5432",
    "unknown",
  ],
  ["isolation of hostNetwork pods is undefined", [{ podSelector: {} }], "shop/web pod/far-agent:80", "unknown"],
  ["denying egress also blocks DNS", [to(db)], byName, "no"],
  ["a rule for DNS opens it again", [to(db), egress(dnsRule)], byName, "yes"],
  ["DNS needs UDP", [to(db), egress({ ports: [{ port: 53 }] })], byName, "no"],
  ["a connection by address needs no DNS", [to(db)], "shop/web 10.96.0.20:80", "yes"],
];

const withPolicies = (specs) => [...cluster, ...specs.map((spec, index) => policy(`shop/p${index}`, spec))];

for (const [rule, specs, line, expected] of cases)
  test(`specification: ${rule}`, async () => {
    const { verdict, text } = await ask(withPolicies(specs), line);
    assert.equal(verdict, expected, text);
  });

test("the rules that an answer suggests open every blocked connection of the table", async () => {
  for (const [rule, specs, line] of cases.filter((row) => row[3] === "no")) {
    const { report } = await ask(withPolicies(specs), line);
    const fixed = structuredClone(specs);
    for (const { message, yaml } of report.steps.flatMap(({ fix }) => fix ?? [])) {
      const [, key, index] = /spec\.(\w+) of shop\/p(\d)/.exec(message);
      fixed[index][key] = [...(fixed[index][key] ?? []), ...parse(yaml)];
    }
    const { verdict, text } = await ask(withPolicies(fixed), line);
    assert.ok(["yes", "likely"].includes(verdict), `${rule}\n${text}`);
  }
});

// Tests what is read from the certificate in a Secret.
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseCertificate } from "../../../src/integrations/kubernetes/certificate.ts";
import { issue, newAuthority } from "../../cluster/certificates.ts";

const validity = { from: new Date("2026-12-01T00:00:00Z"), to: new Date("2027-03-01T00:00:00Z") };
const base64 = (text: string): string => Buffer.from(text).toString("base64");

test("the first certificate tells its names and dates", () => {
  const authority = newAuthority("authority", validity);
  const leaf = issue(
    authority,
    { commonName: "x", use: "server", hosts: ["a.example.com", "*.b.example.com"] },
    validity,
  );
  assert.deepEqual(parseCertificate(base64(`${leaf.certificatePem}\n${authority.certificatePem}`)), {
    names: ["a.example.com", "*.b.example.com"],
    notBefore: validity.from.getTime(),
    notAfter: validity.to.getTime(),
  });
});

test("what is no certificate is none", () => {
  for (const text of ["", "hello", base64("hello")]) assert.equal(parseCertificate(text), null);
});

test("a chain with CRLF tells of an issuer that ends sooner, and of a broken part", () => {
  const to = new Date("2027-01-01T00:00:00Z");
  const authority = newAuthority("authority", { ...validity, to });
  const own = issue(authority, { commonName: "x", use: "server" }, validity).certificatePem;
  const read = (...parts: string[]) => parseCertificate(base64(parts.join("\n").replaceAll("\n", "\r\n")));
  assert.equal(read("Bag Attributes", own, authority.certificatePem)?.chainEndsAt, to.getTime());
  assert.equal(read(own, authority.certificatePem.slice(0, 200))?.isChainBroken, true);
  assert.equal(read(own.slice(0, 200), authority.certificatePem), null, "an issuer never stands in for it");
});

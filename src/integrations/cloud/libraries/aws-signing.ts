// Exports what is used of the AWS signer.
// In the bundle, `import()` of a CommonJS package gives no names. So this file is what is loaded late.
export { Sha256 } from "@smithy/core/checksum";
export { SignatureV4 } from "@smithy/signature-v4";

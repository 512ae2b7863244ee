// The forms of outlets: what is opened and saved again stays as it was.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { transformWithOxc } from 'vite';

const PATH = 'src/admin/outlets/settings.ts';
const { code } = await transformWithOxc(readFileSync(new URL(PATH, import.meta.url), 'utf8'), PATH);
const { causeOf, fieldsOf, settingsOf, textsOf } = await import(
  `data:text/javascript;base64,${Buffer.from(code).toString('base64')}`
);

test('settings survive their form, and the secret is not among them', () => {
  const success = { field: 'code', is: ['0', 'OK'] };
  for (const [channel, settings] of [
    ['sms', { format: 'form', fields: { key: '{token}', text: 'a={text}' }, success }],
    ['sms', { fields: { numbers: ['{to}'], message: { text: '{text}' } }, success }],
    ['mail', { host: 'mail.invalid', port: 25, from: 'duty@example.org', security: 'none' }],
  ]) {
    const texts = { ...textsOf(settings), secret: 'hidden', app_id: 'of another provider' };
    assert.deepEqual(settingsOf(fieldsOf(channel, ''), texts), settings);
  }
  assert.throws(() => settingsOf(fieldsOf('sms', ''), { fields: 'mobile' }));
});

test('common failures are explained, and others are not guessed at', () => {
  const said = ['Connection refused (os error 111)', 'the mail server answers 535 no', 'code 5350'];
  assert.deepEqual(said.map(causeOf), ['port', 'secret', undefined]);
});

test('the refusals of robots, providers and mail servers each say what to do', () => {
  const causes = {
    keyword: ['310000 keywords not in content', '310000 关键词不匹配', '19024 Key Words Not Found'],
    secret: ['310000 机器人发送签名不匹配;请确认签名和时间戳', '526 Authentication failure[0]'],
    secretOrClock: ['19021 sign match fail or timestamp is not within one hour from current time'],
    clock: ['310000 invalid timestamp', 'InvalidTimeStamp.Expired', 'AuthFailure.SignatureExpire'],
    address: ['310000 ip 192.0.2.1 not in whitelist', '19022 Ip Not Allowed', 'isv.DENY_IP_RANGE'],
    robot: [
      '300005 token is not exist', '93000 invalid webhook url, hint: [1], from ip: 192.0.2.1',
      '19001 param invalid: incoming webhook access token invalid',
    ],
    permission: ['isp.RAM_PERMISSION_DENY', 'AuthFailure.UnauthorizedOperation'],
    encryption: ['the mail server answers 502 5.5.1 Error: command not implemented'],
  };
  for (const [cause, all] of Object.entries(causes)) {
    for (const said of all) assert.equal(causeOf(said), cause, said);
  }
});

// What each kind of outlet asks for, in its provider's words, and how a form becomes its settings.

type Pair = [zh: string, en: string];
export type Settings = Record<string, unknown>;
export type Texts = Record<string, string>;

export interface OutletField {
  /** A key of the settings, `success.KEY`, or one of `name`, `secret` and `certificate`. */
  key: string;
  label: Pair;
  type?: 'password' | 'number' | 'lines';
  /** The first is the usual one. */
  choices?: Record<string, Pair>;
  hint?: Pair;
  pattern?: string;
  /** What a new outlet begins with. */
  usual?: string;
  isOptional?: boolean;
  /** It is optional and folds away. */
  isRare?: boolean;
}

export interface SmsTemplate {
  id: string;
  topics?: string[];
  wording?: string;
  variables?: string[];
  chars?: number;
  shorten?: boolean;
}

const same = (word: string): Pair => [word, word];
const url = (usual = ''): OutletField => ({ key: 'url', label: ['接口地址', 'URL'], usual });
const login = (account: string, secret: string): OutletField[] => [
  { key: 'account', label: same(account) },
  { key: 'secret', label: same(secret), type: 'password' },
];
const secret = (label: Pair, hint: Pair): OutletField => (
  { key: 'secret', label, hint, type: 'password', isOptional: true }
);
const SIGN: OutletField = { key: 'sign', label: ['短信签名', 'Signature'] };
const NAME: OutletField = {
  key: 'name', label: ['名称', 'Name'], hint: ['不含空格', 'Without blanks'],
};
const SIGNING = secret(['签名密钥', 'Signing secret'], same('Base64'));
const CERTIFICATE: OutletField = {
  key: 'certificate', label: ['信任的证书', 'Certificate to trust'], type: 'lines', isRare: true,
  hint: ['对方使用自签证书时，粘贴其 PEM 文本', 'For a self-signed one, paste its PEM text'],
};

const PROVIDERS: Record<string, OutletField[]> = {
  aliyun: [
    url('https://dysmsapi.aliyuncs.com'), ...login('AccessKey ID', 'AccessKey Secret'), SIGN,
  ],
  tencent: [
    url('https://sms.tencentcloudapi.com'), ...login('SecretId', 'SecretKey'), SIGN,
    { key: 'app_id', label: same('SdkAppId') },
    { key: 'region', label: ['地域', 'Region'], isRare: true },
  ],
  huawei: [
    url(), ...login('APP_Key', 'APP_Secret'), { ...SIGN, isOptional: true },
    { key: 'channel', label: ['通道号', 'Channel number'] },
  ],
  mas: [
    url(), ...login('apId', 'secretKey'), { key: 'sign', label: ['签名编码', 'Signature code'] },
    { key: 'company', label: ['集团名称', 'Company'] },
  ],
  '': [
    url(), secret(['密钥', 'Secret'], ['令牌、API 密钥或密码', 'Token, API key or password']),
    {
      key: 'format', label: ['请求格式', 'Format'],
      choices: { '': same('JSON'), form: ['表单', 'Form'], query: same('GET') },
    },
    {
      key: 'fields', label: ['请求参数', 'Parameters'], type: 'lines', isOptional: true,
      hint: [
        '每行一个，如 mobile={mobile}、msg={text}、apikey={token}，依次代表手机号、正文和密钥',
        'One a line, as in mobile={mobile}, msg={text} and apikey={token} for the secret',
      ],
    },
    { key: 'success.field', label: ['答复中表示结果的字段', 'Result field'], isOptional: true },
    { key: 'success.is', label: ['成功时的值', 'Its value on success'], isOptional: true },
    { key: 'success.too_fast', label: ['限流时的值', 'Values for “too fast”'], isRare: true },
    { key: 'success.blocked', label: ['账号被拒时的值', 'Values for a bad account'], isRare: true },
    {
      key: 'charset', label: ['字符集', 'Character set'], isRare: true,
      choices: { '': same('UTF-8'), GBK: same('GBK') },
    },
  ],
};

const CHANNELS: Record<string, OutletField[]> = {
  sms: [
    {
      key: 'provider', label: ['短信平台', 'Provider'],
      choices: {
        aliyun: ['阿里云', 'Aliyun'], tencent: ['腾讯云', 'Tencent'], huawei: ['华为云', 'Huawei'],
        mas: ['移动云MAS', 'China Mobile MAS'], '': ['其他网关', 'Another gateway'],
      },
    },
    { key: 'per_second', label: ['每秒最多条数', 'Most a second'], type: 'number', isRare: true },
  ],
  mail: [
    {
      key: 'host', label: ['SMTP 服务器', 'SMTP server'], hint: ['不含端口', 'Without the port'],
      pattern: '[^:：]+|.*:.*:.*',
    },
    { key: 'port', label: ['端口', 'Port'], type: 'number', isOptional: true },
    { key: 'from', label: ['发件邮箱', 'Sender’s address'], pattern: '.+[@＠].+' },
    secret(['密码', 'Password'], ['QQ、163 邮箱填授权码', 'For QQ and 163, the authorisation code']),
    {
      key: 'security', label: ['加密方式', 'Encryption'],
      choices: {
        '': ['按端口自动选择', 'By the port'], tls: same('SSL/TLS'), starttls: same('STARTTLS'),
        none: ['不加密', 'None'],
      },
    },
    { key: 'user', label: ['登录名（与邮箱不同时）', 'User, if not the address'], isRare: true },
  ],
  robot: [
    NAME,
    {
      key: 'kind', label: ['聊天软件', 'Chat'],
      choices: {
        dingtalk: ['钉钉', 'DingTalk'], wecom: ['企业微信', 'WeCom'], feishu: ['飞书', 'Feishu'],
      },
    },
    {
      key: 'url', label: ['Webhook 地址', 'Webhook URL'],
      hint: ['从群的机器人设置中复制', 'Copy it from the robot’s settings in the group'],
    },
    secret(['加签密钥', 'Signing secret'], ['开启了加签时填写', 'If the robot checks signatures']),
    { key: 'keyword', label: ['关键词', 'Keyword'], isOptional: true },
  ],
  webhook: [NAME, url(), SIGNING],
  cap: [NAME, url(), SIGNING, { key: 'sender', label: ['发布单位标识', 'Sender'], isRare: true }],
};

export function fieldsOf(channel: string, provider = 'aliyun'): OutletField[] {
  const ofProvider = channel === 'sms' ? PROVIDERS[provider] ?? [] : [];
  return [...CHANNELS[channel] ?? [], ...ofProvider, CERTIFICATE];
}

export function usualTexts(fields: OutletField[]): Texts {
  return Object.fromEntries(fields.map(({ key, usual, choices = {} }) => (
    [key, usual ?? Object.keys(choices)[0] ?? '']
  )));
}

/** Parameters that are not all plain texts stay JSON. */
function parametersText(all: object): string {
  const pairs = Object.entries(all);
  const isPlain = pairs.every(([, value]) => typeof value === 'string' && !value.includes('\n'));
  return isPlain ? pairs.map((pair) => pair.join('=')).join('\n') : JSON.stringify(all);
}

function parameters(text: string): unknown {
  if (text.startsWith('{')) return JSON.parse(text);
  return Object.fromEntries(text.split('\n').filter((line) => line.trim()).map((line) => {
    const [, name, value = ''] = /^([^=＝]+)[=＝](.*)$/.exec(line.trim()) ?? [];
    if (name === undefined) throw new SyntaxError(line);
    return [name.trim(), value.trim()];
  }));
}

export function textsOf({ fields, success, template: _, ...rest }: Settings): Texts {
  const codes = Object.entries(success ?? {}).map(([key, value]) => [`success.${key}`, value]);
  const all = [...Object.entries(rest), ...codes].map(([key, value]) => [key, String(value ?? '')]);
  return { ...Object.fromEntries(all), fields: parametersText(fields ?? {}) };
}

/** Throws if the parameters cannot be read. */
export function settingsOf(fields: OutletField[], texts: Texts): Settings {
  const [settings, success]: [Settings, Settings] = [{}, {}];
  for (const { key, type } of fields) {
    const [text, inner] = [texts[key]?.trim(), key.split('.')[1]];
    if (!text || ['name', 'secret', 'certificate'].includes(key)) continue;
    if (inner) success[inner] = inner === 'field' ? text : text.split(/\s*[,，、]\s*/);
    else if (key === 'fields') settings[key] = parameters(text);
    else settings[key] = type === 'number' ? Number(text) : text;
  }
  return success['is'] ? { ...settings, success } : settings;
}

/** The first that fits counts. DingTalk answers in either language. */
const CAUSES = [
  ['name', /lookup address/i], ['port', /connection refused/i],
  ['network', /timed out|unreachable|no route|within 25|does not answer|deadline/i],
  ['secretOrClock', /sign match fail/i],
  ['clock', /invalid ?timestamp|SignatureExpire|签名过期|certificate not valid yet/i],
  ['certificate', /certificate/i],
  ['encryption', /no SMTP|corrupt message|STARTTLS|mail server answers 502/i],
  ['keyword', /keywords not in|Key Words Not Found|关键词不匹配/i],
  ['address', /not in whitelist|Ip Not Allowed|DENY_IP_RANGE/i],
  ['robot', /token is not exist|invalid webhook url|webhook access token invalid/i],
  ['permission', /RAM_PERMISSION_DENY|UnauthorizedOperation/i],
  ['template', /template/i], ['balance', /(says|answers) 402|AMOUNT_NOT|OUT_OF_SERVICE|balance/i],
  ['secret', /(says|answers) (401|403|535)|sign(ature)? ?(does)? ?not ?match|AccessKey|AuthFail/i],
  ['secret', /签名不匹配|Authentication failure/i],
] as const;

/** What the words of a system or a provider most likely mean. */
export const causeOf = (said: string) => CAUSES.find(([, words]) => words.test(said))?.[0];

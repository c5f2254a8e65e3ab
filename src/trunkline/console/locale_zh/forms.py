"""Chinese texts of inputs with suggestions, and of taking a server out and putting it back."""

WORDS = {
    "Enter a name.": "请输入名称。",
    "Nothing matches “{text}”. Check the spelling, or type less.": "没有与“{text}”匹配的结果。请检查拼写，或少输入几个字。",
    "“{text}” can mean several. Choose one:": "“{text}”对应多个结果，请选择一个：",
    "“{text}” is not added yet. Choose one, or delete the text:": "“{text}”尚未添加。请选择一个，或删除输入的文字：",
    "new address": "新地址",
    "while fewer do, users do not get this address": "达不到此要求时，不再向用户返回该地址",
    "Say why, so that others know when it may end.": "请填写原因，以便他人知道何时可以解除。",
    "Send alerts about it meanwhile": "在此期间仍发送相关告警",
    "Drain": "摘除",
    "Put back …": "恢复…",
    "Put back {name}": "恢复 {name}",
    "Name, IP address, line or state": "名称、IP 地址、线路或状态",
    "Force up": "强制上线",
}

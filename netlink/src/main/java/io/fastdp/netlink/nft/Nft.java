package io.fastdp.netlink.nft;

import io.fastdp.netlink.NetfilterMessage;

/** The nftables constants of {@code linux/netfilter/nfnetlink.h} and {@code nf_tables.h}, under their C names. */
final class Nft {
    static final int NFPROTO_UNSPEC = 0;
    static final int NFNL_SUBSYS_NFTABLES = 10;
    static final int NFNLGRP_NFTABLES = 7;
    static final int NFNLGRP_NFTRACE = 9;
    static final int NFNL_MSG_BATCH_BEGIN = 0x10;
    static final int NFNL_MSG_BATCH_END = 0x11;
    static final int NFNL_BATCH_GENID = 1;

    static final int NFT_MSG_NEWTABLE = 0;
    static final int NFT_MSG_GETTABLE = 1;
    static final int NFT_MSG_DELTABLE = 2;
    static final int NFT_MSG_NEWCHAIN = 3;
    static final int NFT_MSG_GETCHAIN = 4;
    static final int NFT_MSG_DELCHAIN = 5;
    static final int NFT_MSG_NEWRULE = 6;
    static final int NFT_MSG_GETRULE = 7;
    static final int NFT_MSG_DELRULE = 8;
    static final int NFT_MSG_NEWSET = 9;
    static final int NFT_MSG_GETSET = 10;
    static final int NFT_MSG_DELSET = 11;
    static final int NFT_MSG_NEWSETELEM = 12;
    static final int NFT_MSG_GETSETELEM = 13;
    static final int NFT_MSG_DELSETELEM = 14;
    static final int NFT_MSG_NEWGEN = 15;
    static final int NFT_MSG_GETGEN = 16;
    static final int NFT_MSG_TRACE = 17;
    static final int NFT_MSG_NEWOBJ = 18;
    static final int NFT_MSG_GETOBJ = 19;
    static final int NFT_MSG_DELOBJ = 20;

    static final int NFTA_LIST_ELEM = 1;

    static final int NFTA_TABLE_NAME = 1;
    static final int NFTA_TABLE_FLAGS = 2;
    static final int NFT_TABLE_F_OWNER = 2;
    static final int NFT_TABLE_F_PERSIST = 4;

    static final int NFTA_CHAIN_TABLE = 1;
    static final int NFTA_CHAIN_NAME = 3;
    static final int NFTA_CHAIN_HOOK = 4;
    static final int NFTA_CHAIN_POLICY = 5;
    static final int NFTA_CHAIN_TYPE = 7;
    static final int NFTA_HOOK_HOOKNUM = 1;
    static final int NFTA_HOOK_PRIORITY = 2;
    static final int NFTA_HOOK_DEV = 3;
    static final int NF_NETDEV_INGRESS = 0;
    static final int NF_NETDEV_EGRESS = 1;

    static final int NFTA_RULE_TABLE = 1;
    static final int NFTA_RULE_CHAIN = 2;
    static final int NFTA_RULE_HANDLE = 3;
    static final int NFTA_RULE_EXPRESSIONS = 4;
    static final int NFTA_RULE_USERDATA = 7;
    /** Of libnftnl: the kind of user data that is a comment. */
    static final int NFTNL_UDATA_RULE_COMMENT = 0;

    static final int NFTA_SET_TABLE = 1;
    static final int NFTA_SET_NAME = 2;
    static final int NFTA_SET_FLAGS = 3;
    static final int NFTA_SET_KEY_TYPE = 4;
    static final int NFTA_SET_KEY_LEN = 5;
    static final int NFTA_SET_DATA_TYPE = 6;
    static final int NFTA_SET_DATA_LEN = 7;
    static final int NFTA_SET_DESC = 9;
    static final int NFTA_SET_ID = 10;
    static final int NFTA_SET_TIMEOUT = 11;
    static final int NFTA_SET_USERDATA = 13;
    static final int NFTA_SET_OBJ_TYPE = 15;
    static final int NFTA_SET_DESC_SIZE = 1;
    static final int NFTA_SET_DESC_CONCAT = 2;
    static final int NFTA_SET_FIELD_LEN = 1;
    static final int NFT_SET_INTERVAL = 4;
    static final int NFT_SET_MAP = 8;
    static final int NFT_SET_TIMEOUT = 0x10;
    static final int NFT_SET_EVAL = 0x20;
    static final int NFT_SET_OBJECT = 0x40;
    static final int NFT_SET_CONCAT = 0x80;
    static final int NFT_DATA_VERDICT = 0xffffff00;

    static final int NFTA_SET_ELEM_LIST_TABLE = 1;
    static final int NFTA_SET_ELEM_LIST_SET = 2;
    static final int NFTA_SET_ELEM_LIST_ELEMENTS = 3;
    static final int NFTA_SET_ELEM_KEY = 1;
    static final int NFTA_SET_ELEM_DATA = 2;
    static final int NFTA_SET_ELEM_FLAGS = 3;
    static final int NFTA_SET_ELEM_EXPIRATION = 5;
    static final int NFTA_SET_ELEM_EXPR = 7;
    static final int NFTA_SET_ELEM_OBJREF = 9;
    static final int NFTA_SET_ELEM_KEY_END = 10;
    static final int NFT_SET_ELEM_INTERVAL_END = 1;

    static final int NFTA_OBJ_TABLE = 1;
    static final int NFTA_OBJ_NAME = 2;
    static final int NFTA_OBJ_TYPE = 3;
    static final int NFTA_OBJ_DATA = 4;
    static final int NFT_OBJECT_COUNTER = 1;
    static final int NFTA_COUNTER_BYTES = 1;
    static final int NFTA_COUNTER_PACKETS = 2;

    static final int NFTA_GEN_ID = 1;
    static final int NFTA_GEN_PROC_NAME = 3;

    static final int NFTA_EXPR_NAME = 1;
    static final int NFTA_EXPR_DATA = 2;
    static final int NFTA_IMMEDIATE_DREG = 1;
    static final int NFTA_IMMEDIATE_DATA = 2;
    static final int NFTA_LOOKUP_SET = 1;
    static final int NFTA_LOOKUP_SREG = 2;
    static final int NFTA_LOOKUP_DREG = 3;
    static final int NFTA_FWD_SREG_DEV = 1;
    static final int NFTA_NAT_TYPE = 1;
    static final int NFTA_NAT_FAMILY = 2;
    static final int NFTA_NAT_REG_ADDR_MIN = 3;
    static final int NFTA_NAT_REG_PROTO_MIN = 5;
    static final int NFT_NAT_SNAT = 0;
    static final int NFT_NAT_DNAT = 1;
    static final int NFTA_DYNSET_SET_NAME = 1;
    static final int NFTA_DYNSET_OP = 3;
    static final int NFTA_DYNSET_SREG_KEY = 4;
    static final int NFTA_DYNSET_EXPR = 7;
    static final int NFT_DYNSET_OP_UPDATE = 1;
    static final int NFTA_OBJREF_SET_SREG = 3;
    static final int NFTA_OBJREF_SET_NAME = 4;
    static final int NFTA_DATA_VALUE = 1;
    static final int NFTA_DATA_VERDICT = 2;
    static final int NFTA_VERDICT_CODE = 1;
    static final int NFTA_VERDICT_CHAIN = 2;

    static final int NF_DROP = 0;
    static final int NF_ACCEPT = 1;
    static final int NFT_CONTINUE = -1;
    static final int NFT_JUMP = -3;
    static final int NFT_GOTO = -4;
    static final int NFT_RETURN = -5;

    static final int NFT_REG_VERDICT = 0;
    static final int NFT_REG_1 = 1;
    /** The first of sixteen registers of four octets; {@link #NFT_REG_1} begins at the same place. */
    static final int NFT_REG32_00 = 8;

    static final int NFT_REG32_SIZE = 4;

    static final int NFT_META_PROTOCOL = 1;
    static final int NFT_META_MARK = 3;
    static final int NFT_META_IIF = 4;
    static final int NFT_META_OIF = 5;
    static final int NFT_META_IIFNAME = 6;
    static final int NFT_META_OIFNAME = 7;
    static final int NFT_META_IIFTYPE = 8;
    static final int NFT_META_SKUID = 10;
    static final int NFT_META_NFTRACE = 12;
    static final int NFT_META_NFPROTO = 15;
    static final int NFT_META_L4PROTO = 16;
    static final int NFT_META_PKTTYPE = 19;
    static final int NFT_META_SECPATH = 25;
    static final int NFT_META_IIFKIND = 26;
    static final int NFT_RT_XFRM = 4;
    static final int NFT_PAYLOAD_LL_HEADER = 0;
    static final int NFT_PAYLOAD_NETWORK_HEADER = 1;
    static final int NFT_PAYLOAD_TRANSPORT_HEADER = 2;
    static final int NFT_PAYLOAD_CSUM_NONE = 0;
    static final int NFT_PAYLOAD_CSUM_INET = 1;
    static final int NFT_PAYLOAD_L4CSUM_PSEUDOHDR = 1;
    static final int NFT_REJECT_TCP_RST = 1;
    static final int NFT_CMP_EQ = 0;
    static final int NFT_CMP_NEQ = 1;
    static final int NFT_RANGE_EQ = 0;
    static final int NFT_RANGE_NEQ = 1;
    static final int NFT_LOOKUP_F_INV = 1;
    static final int NFT_CT_STATE = 0;
    static final int NFT_CT_DIRECTION = 1;
    static final int NFT_CT_STATUS = 2;
    static final int NFT_CT_MARK = 3;
    static final int NFT_CT_PROTO_DST = 12;
    static final int NFT_CT_DST_IP = 20;
    static final int NFT_CT_DST_IP6 = 22;
    static final int NFT_FIB_RESULT_ADDRTYPE = 3;
    static final int NFTA_FIB_F_SADDR = 1;
    static final int NFTA_FIB_F_DADDR = 2;
    static final int NFTA_FIB_F_IIF = 8;

    private Nft() {}

    /** The message type of this subsystem's message. */
    static int type(int message) {
        return NetfilterMessage.type(NFNL_SUBSYS_NFTABLES, message);
    }
}

package dev.kvserver.v2.internal;

import com.google.common.base.CaseFormat;

/** What a request or the end of a time to live has done. */
enum Action {

	GET, SET, CREATE, UPDATE, COMPARE_AND_SWAP, DELETE, COMPARE_AND_DELETE, EXPIRE;

	/** The name in a response. */
	String text() {
		return CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.LOWER_CAMEL, name());
	}

	/** Whether it makes a new node, also in place of an old one. */
	boolean creates() {
		return this == SET || this == CREATE;
	}

	boolean deletes() {
		return this == DELETE || this == COMPARE_AND_DELETE || this == EXPIRE;
	}

}

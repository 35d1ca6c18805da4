package com.example.parcels;

import org.apache.ibatis.annotations.Mapper;
import org.apache.ibatis.annotations.Update;

@Mapper
interface ParcelMapper {

	@Update("update parcel set scans = scans + 1 where id = #{id}")
	int scan(long id);

}
